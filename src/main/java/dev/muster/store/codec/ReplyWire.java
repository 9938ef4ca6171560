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
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;

/** The encoding of the replies that a snapshot retains for proposers that may retry. */
final class ReplyWire {
  private ReplyWire() {}

  static final Wire<RejectionReason> REJECTION_REASON =
      enumeration("refusal", RejectionReason.values(), RejectionReason::number);

  /**
   * Flags after a result's path that indicate which fields follow: a stat, a sum, or both in that
   * order.
   */
  private static final int WITH_STAT = 1;

  private static final int WITH_SUM = 2;

  static final Wire<Reply.ChangeResult> CHANGE_RESULT =
      Wire.of(ReplyWire::writeResult, ReplyWire::readResult);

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
                  list(CHANGE_RESULT).from(Reply.Done::results))),
          row( // Legacy row without the revision. It is only read.
              2,
              Reply.Rejected.class,
              record(
                  (reason, index, detail, actual) ->
                      new Reply.Rejected(reason, index, detail, actual, 0),
                  REJECTION_REASON.from(Reply.Rejected::reason),
                  INT.from(Reply.Rejected::index),
                  TEXT.from(Reply.Rejected::detail),
                  LONG.from(Reply.Rejected::actual))),
          row(
              3,
              Reply.Rejected.class,
              record(
                  Reply.Rejected::new,
                  REJECTION_REASON.from(Reply.Rejected::reason),
                  INT.from(Reply.Rejected::index),
                  TEXT.from(Reply.Rejected::detail),
                  LONG.from(Reply.Rejected::actual),
                  LONG.from(Reply.Rejected::revision))));

  private static void writeResult(Output out, Reply.ChangeResult result) {
    Stat stat = result.stat();
    Long sum = result.sum();
    PATH.write(out, result.path());
    out.octet((stat == null ? 0 : WITH_STAT) | (sum == null ? 0 : WITH_SUM));
    if (stat != null) {
      STAT.write(out, stat);
    }
    if (sum != null) {
      LONG.write(out, sum);
    }
  }

  private static Reply.ChangeResult readResult(Input in) {
    Path path = PATH.read(in);
    int flags = in.octet();
    if (flags > (WITH_STAT | WITH_SUM)) {
      throw in.unknown("outcome", flags);
    }
    return new Reply.ChangeResult(
        path,
        (flags & WITH_STAT) == 0 ? null : STAT.read(in),
        (flags & WITH_SUM) == 0 ? null : LONG.read(in));
  }
}
