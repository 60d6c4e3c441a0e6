/** What the file of a suite and its saved result have in common. */

/** In ms, or as a share. troubles/text/suite.yaml has their sources. */
export const defaultLimits = { 'fsync-p99': 10, 'peer-rtt-p99': 50, 'packet-loss': 0, 'leader-loss': 3_000 };
export type LimitId = keyof typeof defaultLimits;

/** 100 Mbit/s. The probe stops there, so that it does not saturate a network that others use. */
export const peerBytesPerSecMin = 12.5e6;

/** It becomes the name of a directory. Names that start with a digit would lose their order in an object. */
export const stepName = /^[A-Za-z][\w-]{0,39}$/;
