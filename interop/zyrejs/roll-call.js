'use strict';

// A program on zyre.js for "zyre tester app". It shouts its name five times a second, and
// keeps the file "heard", with the hosts that it has heard in the last two seconds.

require('./v5compat');
const fs = require('fs');
const Zyre = require('zyre.js');

const name = `host-${process.env.ZYRE_TESTER_HOST}`;
const zyre = new Zyre({
  name, iface: process.env.ZYRE_INTERFACE, evasive: 1000, expired: 2000,
});
const heard = new Map(); // the time of the last shout, by name

function tick() {
  zyre.shout('ROLL', name);
  const recent = [...heard].filter(([, at]) => Date.now() - at < 2000).map(([peer]) => `${peer}\n`);
  fs.writeFileSync('heard', recent.join(''));
}

zyre.on('connect', (id, peer) => console.log(`${peer} is here`));
zyre.on('disconnect', (id, peer) => console.log(`${peer || id} is gone`));
zyre.on('shout', (id, peer) => heard.set(peer, Date.now()));
zyre.start().then(() => {
  zyre.join('ROLL');
  setInterval(tick, 200);
});
