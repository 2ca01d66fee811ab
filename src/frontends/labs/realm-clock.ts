import type { RealmHost } from '../../labs/runtime/types.ts';

/**
 * Gives a new realm the node's clock, the time zone UTC and the locale en-US, whatever the machine has.
 *
 * The sandbox evaluates this function's source, so it must not refer to anything outside itself.
 */
export function prepareClock(host: RealmHost): void {
  const { Date: SystemDate } = globalThis;
  const { prototype, parse, UTC } = SystemDate;

  /** `Date.parse` takes a text without a zone for local time, so this adds a zone to such a text. */
  function parseAsUtc(text: string): number {
    // `2025`, `2025-01` and `2025-01-31` are UTC already.
    const isIsoDate = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}$/.test(text);
    const withoutComment = text.replace(/\(.*\)/, '');
    // A name such as `Z`, `GMT` or `EST`, or an offset after the time, as in `10:30 +0100`.
    const hasZone = /(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T)\b|:[\d.]+\s*([AP]M\s*)?[+-]\d/i.test(withoutComment);
    if (isIsoDate || hasZone) return parse(text);

    const isIsoDateTime = /\dT\d/i.test(text);
    return parse(`${text}${isIsoDateTime ? 'Z' : ' UTC'}`);
  }

  /** The time that `new Date(...args)` stands for. */
  function timeOf(args: readonly unknown[]): unknown {
    if (args.length === 0) return host.nowMs();
    if (args.length > 1) return Reflect.apply(UTC, undefined, args);
    return typeof args[0] === 'string' ? parseAsUtc(args[0]) : args[0];
  }

  /** Defines a method that rearranges the words of `toUTCString`. */
  function defineFormat(name: string, format: (date: string, time: string) => string): void {
    Reflect.set(prototype, name, function (this: Date) {
      const [weekday, day, month, year, time] = this.toUTCString().split(/,? /);
      if (time === undefined) return 'Invalid Date';
      return format(`${weekday} ${month} ${day} ${year}`, `${time} GMT+0000 (Coordinated Universal Time)`);
    });
  }

  /**
   * Makes en-US the methods' fallback locale, and UTC a date's default zone. `position` is that of the
   * methods' `locales` parameter, which their options follow.
   */
  function fixLocale(owner: object, names: readonly string[], position: number): void {
    for (const name of names) {
      const method = Reflect.get(owner, name);
      Reflect.set(owner, name, function (this: unknown, ...args: unknown[]) {
        const [locales, options] = args.slice(position) as [unknown, Intl.DateTimeFormatOptions | undefined];
        args[position] = locales === undefined ? 'en-US' : [locales, 'en-US'].flat();
        if (owner === prototype) args[position + 1] = { ...options, timeZone: options?.timeZone ?? 'UTC' };
        return method.apply(this, args);
      });
    }
  }

  // The current time is the node's.
  SystemDate.now = () => host.nowMs();
  SystemDate.parse = (text) => parseAsUtc(String(text));
  const VirtualDate = new Proxy(SystemDate, {
    construct: (target, args, subclass) => Reflect.construct(target, [timeOf(args)], subclass),
    apply: () => new SystemDate(host.nowMs()).toString(),
  });
  Reflect.set(globalThis, 'Date', VirtualDate);

  // Local time is UTC: `getHours` becomes `getUTCHours`, and so on.
  for (const name of Object.getOwnPropertyNames(prototype).filter((each) => /^[gs]etUTC/.test(each)))
    Reflect.set(prototype, name.replace('UTC', ''), Reflect.get(prototype, name));
  Object.assign(prototype, {
    constructor: VirtualDate,
    getTimezoneOffset(this: Date): number {
      return Number.isNaN(this.getTime()) ? Number.NaN : 0;
    },
    getYear(this: Date): number {
      return this.getUTCFullYear() - 1900;
    },
    setYear(this: Date, year: number): number {
      return this.setUTCFullYear(year >= 0 && year < 100 ? 1900 + year : year);
    },
  });
  Reflect.deleteProperty(prototype, 'toTemporalInstant');

  defineFormat('toString', (date, time) => `${date} ${time}`);
  defineFormat('toDateString', (date) => date);
  defineFormat('toTimeString', (_, time) => time);
  fixLocale(prototype, ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'], 0);
  fixLocale(Number.prototype, ['toLocaleString'], 0);
  fixLocale(BigInt.prototype, ['toLocaleString'], 0);
  fixLocale(String.prototype, ['toLocaleLowerCase', 'toLocaleUpperCase'], 0);
  fixLocale(String.prototype, ['localeCompare'], 1);
}
