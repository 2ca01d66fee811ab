/**
 * How long each way into the book takes. `--help` must not load the book, so a test holds these to
 * within 10 % of the estimates.
 */
export const READING_TIMES = { levels: '45 min', shortCourse: '160 min', book: '10 h' } as const;
