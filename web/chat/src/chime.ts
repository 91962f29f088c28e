import { pause } from "./time";

/** The notes of the chime: pitch in hertz, and start in seconds. */
const notes = [
  { pitch: 880, start: 0 },
  { pitch: 1175, start: 0.12 },
];
/** fadeTime is how long a note sounds, in seconds. */
const fadeTime = 0.5;
const volume = 0.25;
/** startTimeout limits the wait for the audio device, in milliseconds. A browser that blocks audio never answers. */
const startTimeout = 1000;

/** A Chime plays the notification sound. It is synthesized, so the page needs no audio file. */
export class Chime {
  private audio?: AudioContext;

  constructor() {
    // Safari starts audio only during a click. Other browsers need a click at any earlier time.
    addEventListener("click", () => this.start(), { capture: true });
  }

  /** play reports whether the browser has allowed the sound. */
  async play(): Promise<boolean> {
    const audio = await this.start();
    if (audio.state !== "running") {
      return false;
    }
    for (const note of notes) {
      const start = audio.currentTime + note.start;
      const tone = new OscillatorNode(audio, { frequency: note.pitch });
      const fade = new GainNode(audio, { gain: 0 });
      fade.gain.setValueAtTime(volume, start);
      fade.gain.exponentialRampToValueAtTime(0.001, start + fadeTime);
      tone.connect(fade).connect(audio.destination);
      tone.start(start);
      tone.stop(start + fadeTime);
    }
    return true;
  }

  private async start(): Promise<AudioContext> {
    this.audio ??= new AudioContext();
    await Promise.race([this.audio.resume(), pause(startTimeout)]);
    return this.audio;
  }
}
