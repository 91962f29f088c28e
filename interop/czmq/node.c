/*  A small ZRE node on CZMQ's sockets and beacons. C Zyre uses the same ones, but is
    not installed everywhere. It takes the same commands and prints the same events as
    ../zyrejs/peer.js, with string members only and without escapes. It supports only
    what the tests need: HELLO, WHISPER, SHOUT, JOIN and PING. See ../README.md. */

#include <czmq.h>

enum { HELLO = 1, WHISPER, SHOUT, JOIN, LEAVE, PING, PING_OK };

typedef struct {
    zsock_t *mailbox;
    uint16_t sequence;
    char id [33];
} peer_t;

static zuuid_t *self_id;
static zhash_t *peers;      /*  keyed by ID in hexadecimal */
static char endpoint [256];
static char group [256];    /*  the group that the node has joined */

static void
member (const char *line, const char *name, char *value, size_t size)
{
    char quoted [32];
    snprintf (quoted, sizeof quoted, "\"%s\":\"", name);
    const char *from = strstr (line, quoted);
    size_t length = 0;
    if (from) {
        from += strlen (quoted);
        length = strcspn (from, "\"");
        if (length >= size)
            length = size - 1;
        memcpy (value, from, length);
    }
    value [length] = 0;
}

/*  Appends a string with its length in the given number of bytes. */
static size_t
put (byte *at, const char *text, int width)
{
    size_t length = strlen (text);
    memset (at, 0, width);
    at [width - 1] = (byte) length;
    memcpy (at + width, text, length);
    return width + length;
}

static void
send_to (peer_t *peer, int kind, const byte *body, size_t size, zchunk_t *content)
{
    byte head [1024] = { 0xaa, 0xa1, (byte) kind, 2 };
    peer->sequence++;
    head [4] = peer->sequence >> 8;
    head [5] = peer->sequence & 255;
    if (size)
        memcpy (head + 6, body, size);
    zmsg_t *msg = zmsg_new ();
    zmsg_addmem (msg, head, 6 + size);
    if (content)
        zmsg_addmem (msg, zchunk_data (content), zchunk_size (content) - 1); /*  zarmour adds a zero */
    zmsg_send (&msg, peer->mailbox);
}

static peer_t *
require (const byte *id, const char *address)
{
    zuuid_t *uuid = zuuid_new_from (id);
    char key [33];
    snprintf (key, sizeof key, "%s", zuuid_str (uuid));
    zuuid_destroy (&uuid);
    peer_t *peer = (peer_t *) zhash_lookup (peers, key);
    if (peer || streq (key, zuuid_str (self_id)))
        return peer;
    peer = (peer_t *) calloc (1, sizeof *peer);
    strcpy (peer->id, key);
    zhash_insert (peers, key, peer);
    peer->mailbox = zsock_new (ZMQ_DEALER);
    byte identity [17] = { 1 };
    memcpy (identity + 1, zuuid_data (self_id), 16);
    zmq_setsockopt (zsock_resolve (peer->mailbox), ZMQ_IDENTITY, identity, sizeof identity);
    zsock_connect (peer->mailbox, "%s", address);

    byte hello [600];
    size_t size = put (hello, endpoint, 1);
    memset (hello + size, 0, 4);
    hello [size + 3] = *group? 1: 0;
    size += 4;
    if (*group)
        size += put (hello + size, group, 4);
    hello [size++] = *group? 1: 0;
    size += put (hello + size, "czmq", 1);
    memset (hello + size, 0, 4);
    send_to (peer, HELLO, hello, size + 4, NULL);
    return peer;
}

static void
tell (const char *event, peer_t *peer, const char *about, zframe_t *content)
{
    zarmour_t *armour = zarmour_new ();
    char *text = content? zarmour_encode (armour, zframe_data (content), zframe_size (content)): strdup ("");
    printf ("{\"event\":\"%s\",\"peer\":\"%s\",\"group\":\"%s\",\"content\":\"%s\"}\n", event, peer->id, about, text);
    free (text);
    zarmour_destroy (&armour);
}

static void
heard (zmsg_t *msg)
{
    zframe_t *identity = zmsg_pop (msg), *head = zmsg_pop (msg), *content = zmsg_pop (msg);
    byte *data = head? zframe_data (head): NULL;
    if (data && zframe_size (head) >= 6 && zframe_size (identity) == 17) {
        char text [256] = "";
        if (zframe_size (head) > 6)
            snprintf (text, sizeof text, "%.*s", data [6], (char *) data + 7);
        peer_t *peer = require (zframe_data (identity) + 1, text);
        switch (data [2]) {
            case HELLO:   tell ("connect", peer, "", NULL); break;
            case WHISPER: tell ("whisper", peer, "", content); break;
            case SHOUT:   tell ("shout", peer, text, content); break;
            case JOIN:    tell ("join", peer, text, NULL); break;
            case PING:    send_to (peer, PING_OK, NULL, 0, NULL); break;
        }
    }
    zframe_destroy (&identity);
    zframe_destroy (&head);
    zframe_destroy (&content);
}

static void
obey (const char *line)
{
    char verb [16], id [40], about [256], content [4096];
    member (line, "do", verb, sizeof verb);
    member (line, "peer", id, sizeof id);
    member (line, "group", about, sizeof about);
    member (line, "content", content, sizeof content);
    zarmour_t *armour = zarmour_new ();
    zchunk_t *body = *content? zarmour_decode (armour, content): NULL;
    byte fields [300];
    size_t size = put (fields, about, 1);
    if (streq (verb, "join")) {
        strcpy (group, about);
        fields [size++] = 1;
    }
    for (peer_t *peer = (peer_t *) zhash_first (peers); peer; peer = (peer_t *) zhash_next (peers))
        if (streq (verb, "join"))
            send_to (peer, JOIN, fields, size, NULL);
        else if (streq (verb, "shout"))
            send_to (peer, SHOUT, fields, size, body);
        else if (strcasecmp (peer->id, id) == 0)
            send_to (peer, WHISPER, NULL, 0, body);
    zchunk_destroy (&body);
    zarmour_destroy (&armour);
}

/*  node INTERFACE ADDRESS */
int
main (int argc, char **argv)
{
    if (argc != 3)
        return 2;
    setvbuf (stdout, NULL, _IOLBF, 0);
    zsys_set_interface (argv [1]);
    self_id = zuuid_new ();
    peers = zhash_new ();
    zsock_t *inbox = zsock_new (ZMQ_ROUTER);
    int port = zsock_bind (inbox, "tcp://%s:*", argv [2]);
    snprintf (endpoint, sizeof endpoint, "tcp://%s:%d", argv [2], port);

    byte beacon [22] = { 'Z', 'R', 'E', 1 };
    memcpy (beacon + 4, zuuid_data (self_id), 16);
    beacon [20] = port >> 8;
    beacon [21] = port & 255;
    zactor_t *air = zactor_new (zbeacon, NULL);
    zsock_send (air, "si", "CONFIGURE", 5670);
    char *host = zstr_recv (air);
    zstr_free (&host);
    zsock_send (air, "sb", "SUBSCRIBE", "ZRE", 3);
    zsock_send (air, "sbi", "PUBLISH", beacon, sizeof beacon, 500);

    printf ("{\"event\":\"up\",\"pid\":%d}\n", (int) getpid ());
    char line [8192];
    zmq_pollitem_t items [] = {
        { zsock_resolve (inbox), 0, ZMQ_POLLIN, 0 },
        { zsock_resolve (air), 0, ZMQ_POLLIN, 0 },
        { NULL, 0, ZMQ_POLLIN, 0 },     /*  standard input */
    };
    while (zmq_poll (items, 3, -1) >= 0) {
        if (items [0].revents) {
            zmsg_t *msg = zmsg_recv (inbox);
            heard (msg);
            zmsg_destroy (&msg);
        }
        if (items [1].revents) {
            char *from = zstr_recv (air);
            zframe_t *data = zframe_recv (air);
            if (zframe_size (data) == 22) {
                byte *b = zframe_data (data);
                char address [256];
                snprintf (address, sizeof address, "tcp://%s:%d", from, b [20] << 8 | b [21]);
                if (b [20] || b [21])
                    require (b + 4, address);
            }
            zframe_destroy (&data);
            zstr_free (&from);
        }
        if (items [2].revents) {
            ssize_t n = 0;              /*  read single bytes: poll doesn't see buffered ones */
            while (n < (ssize_t) sizeof line - 1 && read (0, line + n, 1) == 1 && line [n] != '\n')
                n++;
            line [n] = 0;
            if (n == 0)
                return 0;
            if (strstr (line, "\"do\":\"start\""))
                printf ("{\"event\":\"started\",\"peer\":\"%s\",\"endpoint\":\"%s\"}\n", zuuid_str (self_id), endpoint);
            else
                obey (line);
        }
    }
    return 0;
}
