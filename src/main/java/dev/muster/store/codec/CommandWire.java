package dev.muster.store.codec;

import static dev.muster.store.codec.CoreWire.ATTRIBUTES;
import static dev.muster.store.codec.CoreWire.FEATURE;
import static dev.muster.store.codec.CoreWire.LIFETIME;
import static dev.muster.store.codec.CoreWire.PATH;
import static dev.muster.store.codec.CoreWire.SESSION_ID;
import static dev.muster.store.codec.Wire.BOOL;
import static dev.muster.store.codec.Wire.BYTES;
import static dev.muster.store.codec.Wire.FIXED;
import static dev.muster.store.codec.Wire.INT;
import static dev.muster.store.codec.Wire.LONG;
import static dev.muster.store.codec.Wire.TEXT;
import static dev.muster.store.codec.Wire.list;
import static dev.muster.store.codec.Wire.oneOf;
import static dev.muster.store.codec.Wire.record;
import static dev.muster.store.codec.Wire.row;

import dev.muster.store.core.Acl;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;

/** The encoding of the commands in log entries. These tables define the format. */
final class CommandWire {
  private CommandWire() {}

  private static final Wire<Acl.Principal> PRINCIPAL =
      record(Acl.Principal::new, TEXT.from(Acl.Principal::scheme), TEXT.from(Acl.Principal::id));

  private static final Wire<Acl> ACL =
      record(
          Acl::new,
          list(record(
                  Acl.Rule::new,
                  INT.from(Acl.Rule::permissions),
                  PRINCIPAL.from(Acl.Rule::principal)))
              .from(Acl::rules));

  private static final Wire<Change.Merge.Base> MERGE_BASE =
      record(
          Change.Merge.Base::new,
          PATH.from(Change.Merge.Base::path),
          list(TEXT).from(Change.Merge.Base::replaced));

  static final OneOf<Guard> GUARD =
      oneOf(
          "guard",
          Guard.class,
          row(1, Guard.Exists.class, record(Guard.Exists::new, PATH.from(Guard.Exists::path))),
          row(2, Guard.Absent.class, record(Guard.Absent::new, PATH.from(Guard.Absent::path))),
          row(
              3,
              Guard.Version.class,
              record(
                  Guard.Version::new,
                  PATH.from(Guard.Version::path),
                  INT.from(Guard.Version::version))),
          row(
              4,
              Guard.Modified.class,
              record(
                  Guard.Modified::new,
                  PATH.from(Guard.Modified::path),
                  LONG.from(Guard.Modified::revision))),
          row(
              5,
              Guard.Created.class,
              record(
                  Guard.Created::new,
                  PATH.from(Guard.Created::path),
                  LONG.from(Guard.Created::revision))),
          row(
              6,
              Guard.Unchanged.class,
              record(
                  Guard.Unchanged::new,
                  PATH.from(Guard.Unchanged::path),
                  LONG.from(Guard.Unchanged::sinceRevision))),
          row(
              7,
              Guard.SessionAlive.class,
              record(Guard.SessionAlive::new, SESSION_ID.from(Guard.SessionAlive::session))),
          row(
              8,
              Guard.AttributesVersion.class,
              record(
                  Guard.AttributesVersion::new,
                  PATH.from(Guard.AttributesVersion::path),
                  INT.from(Guard.AttributesVersion::version))),
          row(
              9,
              Guard.SubtreeBytesBelow.class,
              record(
                  Guard.SubtreeBytesBelow::new,
                  list(PATH).from(Guard.SubtreeBytesBelow::paths),
                  LONG.from(Guard.SubtreeBytesBelow::bytes))),
          row(
              10,
              Guard.SubtreeNodesBelow.class,
              record(
                  Guard.SubtreeNodesBelow::new,
                  PATH.from(Guard.SubtreeNodesBelow::path),
                  LONG.from(Guard.SubtreeNodesBelow::nodes))),
          row(
              11,
              Guard.SessionHeld.class,
              record(
                  Guard.SessionHeld::new,
                  SESSION_ID.from(Guard.SessionHeld::session),
                  FIXED.from(Guard.SessionHeld::holder))),
          row(
              12,
              Guard.Permitted.class,
              record(
                  Guard.Permitted::new,
                  PATH.from(Guard.Permitted::path),
                  INT.from(Guard.Permitted::permissions),
                  list(PRINCIPAL).from(Guard.Permitted::principals))),
          row(
              13,
              Guard.Attribute.class,
              record(
                  Guard.Attribute::new,
                  PATH.from(Guard.Attribute::path),
                  TEXT.from(Guard.Attribute::name),
                  BOOL.from(Guard.Attribute::present))));

  static final OneOf<Change> CHANGE =
      oneOf(
          "change",
          Change.class,
          row(
              1,
              Change.Create.class,
              record(
                  Change.Create::new,
                  PATH.from(Change.Create::path),
                  BYTES.from(Change.Create::data),
                  ATTRIBUTES.from(Change.Create::attributes),
                  LIFETIME.from(Change.Create::lifetime),
                  BOOL.from(Change.Create::sequential))),
          row(
              2,
              Change.Ensure.class,
              record(
                  Change.Ensure::new,
                  PATH.from(Change.Ensure::path),
                  LIFETIME.from(Change.Ensure::lifetime))),
          row(
              3,
              Change.Put.class,
              record(
                  Change.Put::new,
                  PATH.from(Change.Put::path),
                  BYTES.from(Change.Put::data),
                  ATTRIBUTES.from(Change.Put::attributes))),
          row(
              4,
              Change.SetData.class,
              record(
                  Change.SetData::new,
                  PATH.from(Change.SetData::path),
                  BYTES.from(Change.SetData::data))),
          row(
              5,
              Change.SetAttributes.class,
              record(
                  Change.SetAttributes::new,
                  PATH.from(Change.SetAttributes::path),
                  ATTRIBUTES.from(Change.SetAttributes::attributes))),
          row(6, Change.Delete.class, record(Change.Delete::new, PATH.from(Change.Delete::path))),
          row(
              7,
              Change.DeleteSubtree.class,
              record(Change.DeleteSubtree::new, PATH.from(Change.DeleteSubtree::path))),
          row(
              8,
              Change.SetDataBudget.class,
              record(Change.SetDataBudget::new, LONG.from(Change.SetDataBudget::bytes))),
          row(
              9,
              Change.Require.class,
              record(Change.Require::new, GUARD.from(Change.Require::guard))),
          row(
              10,
              Change.SetAcl.class,
              record(
                  Change.SetAcl::new,
                  PATH.from(Change.SetAcl::path),
                  ACL.from(Change.SetAcl::acl))),
          row(
              11,
              Change.Add.class,
              record(Change.Add::new, PATH.from(Change.Add::path), LONG.from(Change.Add::delta))),
          row(
              12,
              Change.Move.class,
              record(
                  Change.Move::new,
                  PATH.from(Change.Move::path),
                  PATH.from(Change.Move::source),
                  BOOL.from(Change.Move::sequential))),
          row(
              13,
              Change.Merge.class,
              record(
                  Change.Merge::new,
                  PATH.from(Change.Merge::path),
                  BYTES.from(Change.Merge::data),
                  ATTRIBUTES.from(Change.Merge::attributes),
                  MERGE_BASE.from(Change.Merge::base),
                  BOOL.from(Change.Merge::sequential))),
          row(14, Change.Prune.class, record(Change.Prune::new, PATH.from(Change.Prune::path))),
          row(15, Change.Drop.class, record(Change.Drop::new, PATH.from(Change.Drop::path))),
          row(
              16,
              Change.SkipSequence.class,
              record(
                  Change.SkipSequence::new,
                  PATH.from(Change.SkipSequence::path),
                  INT.from(Change.SkipSequence::next))));

  private static final Wire<Command.Transact> TRANSACT =
      record(
          Command.Transact::new,
          list(GUARD).from(Command.Transact::guards),
          list(CHANGE).from(Command.Transact::changes));

  static final OneOf<Command> COMMAND =
      oneOf(
          "command",
          Command.class,
          row(1, Command.Transact.class, TRANSACT),
          row(
              2,
              Command.OpenSession.class,
              record(
                  Command.OpenSession::new,
                  SESSION_ID.from(Command.OpenSession::id),
                  LONG.from(Command.OpenSession::ttlMillis),
                  TEXT.from(Command.OpenSession::owner),
                  BYTES.from(Command.OpenSession::secret))),
          row(
              3,
              Command.CloseSessions.class,
              record(
                  Command.CloseSessions::new,
                  list(GUARD).from(Command.CloseSessions::guards),
                  list(SESSION_ID).from(Command.CloseSessions::ids))),
          row(
              4,
              Command.EnableFeature.class,
              record(Command.EnableFeature::new, FEATURE.from(Command.EnableFeature::feature))),
          row(
              5,
              Command.SetDataBudget.class,
              record(Command.SetDataBudget::new, LONG.from(Command.SetDataBudget::bytes))),
          row(
              6,
              Command.HoldSession.class,
              record(
                  Command.HoldSession::new,
                  SESSION_ID.from(Command.HoldSession::id),
                  FIXED.from(Command.HoldSession::holder))),
          row(
              7,
              Command.SetTimeToLive.class,
              record(
                  Command.SetTimeToLive::new,
                  SESSION_ID.from(Command.SetTimeToLive::id),
                  LONG.from(Command.SetTimeToLive::ttlMillis))),
          row(
              8,
              Command.UseReserve.class,
              record(
                  Command.UseReserve::new,
                  TRANSACT.from(Command.UseReserve::transaction),
                  LONG.from(Command.UseReserve::limitBytes))),
          row(
              9,
              Command.SetClock.class,
              record(
                  Command.SetClock::new,
                  LONG.from(Command.SetClock::steadyMillis),
                  LONG.from(Command.SetClock::timeMillis))));
}
