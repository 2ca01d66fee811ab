/** Runs a generator to its end and returns its result. Each progress value is converted and passed on. */
export function* mapProgress<From, To, Result>(
  steps: Iterator<From, Result>,
  convert: (progress: From) => To,
): Generator<To, Result> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    yield convert(step.value);
  }
}
