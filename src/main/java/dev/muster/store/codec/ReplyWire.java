package dev.muster.store.codec;

import static dev.muster.store.codec.CoreWire.PATH;
import static dev.muster.store.codec.CoreWire.STAT;
import static dev.muster.store.codec.Wire.INT;
import static dev.muster.store.codec.Wire.LONG;
import static dev.muster.store.codec.Wire.TEXT;
import static dev.muster.store.codec.Wire.enumeration;
import static dev.muster.store.codec.Wire.list;
import static dev.muster.store.codec.Wire.oneOf;
import static dev.muster.store.codec.Wire.record;
import static dev.muster.store.codec.Wire.row;

import dev.muster.store.core.Path;
import dev.muster.store.core.Refusal;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;

/** The encoding of the replies that a snapshot retains for proposers that may retry. */
final class ReplyWire {
  private ReplyWire() {}

  static final Wire<Refusal> REFUSAL = enumeration("refusal", Refusal.values(), Refusal::number);

  /** The flags after a result's path. They announce a stat, a sum, or both in that order. */
  private static final int WITH_STAT = 1;

  private static final int WITH_SUM = 2;

  static final Wire<Reply.Outcome> OUTCOME =
      Wire.of(ReplyWire::writeOutcome, ReplyWire::readOutcome);

  static final OneOf<Reply> REPLY =
      oneOf(
          "reply",
          Reply.class,
          row(
              1,
              Reply.Done.class,
              record(
                  Reply.Done::new,
                  LONG.from(Reply.Done::revision),
                  list(OUTCOME).from(Reply.Done::outcomes))),
          row( // Legacy row without the revision. It is only read.
              2,
              Reply.Refused.class,
              record(
                  (why, index, detail, actual) -> new Reply.Refused(why, index, detail, actual, 0),
                  REFUSAL.from(Reply.Refused::why),
                  INT.from(Reply.Refused::index),
                  TEXT.from(Reply.Refused::detail),
                  LONG.from(Reply.Refused::actual))),
          row(
              3,
              Reply.Refused.class,
              record(
                  Reply.Refused::new,
                  REFUSAL.from(Reply.Refused::why),
                  INT.from(Reply.Refused::index),
                  TEXT.from(Reply.Refused::detail),
                  LONG.from(Reply.Refused::actual),
                  LONG.from(Reply.Refused::revision))));

  private static void writeOutcome(Output out, Reply.Outcome outcome) {
    Stat stat = outcome.stat();
    Long sum = outcome.sum();
    PATH.write(out, outcome.path());
    out.octet((stat == null ? 0 : WITH_STAT) | (sum == null ? 0 : WITH_SUM));
    if (stat != null) {
      STAT.write(out, stat);
    }
    if (sum != null) {
      LONG.write(out, sum);
    }
  }

  private static Reply.Outcome readOutcome(Input in) {
    Path path = PATH.read(in);
    int with = in.octet();
    if (with > (WITH_STAT | WITH_SUM)) {
      throw in.unknown("outcome", with);
    }
    return new Reply.Outcome(
        path,
        (with & WITH_STAT) == 0 ? null : STAT.read(in),
        (with & WITH_SUM) == 0 ? null : LONG.read(in));
  }
}
