package dev.muster.store.codec;

import static dev.muster.store.codec.Wire.FIXED;
import static dev.muster.store.codec.Wire.LONG;
import static dev.muster.store.codec.Wire.TEXT;
import static dev.muster.store.codec.Wire.constant;
import static dev.muster.store.codec.Wire.enumeration;
import static dev.muster.store.codec.Wire.oneOf;
import static dev.muster.store.codec.Wire.record;
import static dev.muster.store.codec.Wire.row;
import static dev.muster.store.codec.Wire.sortedMap;

import dev.muster.store.core.Feature;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import org.pcollections.PSortedMap;

/** The encodings that commands, replies and snapshots share. */
final class CoreWire {
  private CoreWire() {}

  private static final Interner<Path> PATHS = new Interner<>();

  /** Separate, so that the many paths that occur once do not displace their parents. */
  private static final Interner<Path> PARENTS = new Interner<>();

  static final Wire<Path> PATH =
      Wire.of((out, path) -> out.text(path.toString()), in -> in.path(PATHS, PARENTS));

  private static final Wire<PSortedMap<String, String>> TEXT_MAP = sortedMap(TEXT, TEXT);
  private static final Interner<PSortedMap<String, String>> TEXT_MAPS = new Interner<>();

  static final Wire<PSortedMap<String, String>> ATTRIBUTES =
      Wire.of(TEXT_MAP::write, in -> in.textMap(TEXT_MAP, TEXT_MAPS));

  static final Wire<Long> SESSION_ID = FIXED;

  static final Wire<Feature> FEATURE = enumeration("feature", Feature.values(), Feature::number);

  static final OneOf<NodeLifetime> LIFETIME =
      oneOf(
          "life",
          NodeLifetime.class,
          row(1, NodeLifetime.Persistent.class, constant(new NodeLifetime.Persistent())),
          row(2, NodeLifetime.Container.class, constant(new NodeLifetime.Container())),
          row(
              3,
              NodeLifetime.Ttl.class,
              record(NodeLifetime.Ttl::new, LONG.from(NodeLifetime.Ttl::ttlMillis))),
          row(
              4,
              NodeLifetime.Ephemeral.class,
              record(
                  NodeLifetime.Ephemeral::new, SESSION_ID.from(NodeLifetime.Ephemeral::session))));

  /**
   * Encodes revisions and times relative to the node's creation. Most nodes never change, so each
   * field takes one byte instead of up to six.
   */
  static final Wire<Stat> STAT = Wire.of(CoreWire::writeStat, CoreWire::readStat);

  private static void writeStat(Output out, Stat stat) {
    long revision = stat.createdRevision();
    long millis = stat.createdMillis();
    out.zigzag(revision);
    out.zigzag(millis);
    out.zigzag(stat.modifiedRevision() - revision);
    out.zigzag(stat.modifiedMillis() - millis);
    out.zigzag(stat.childrenRevision() - revision);
    out.zigzag(stat.childrenMillis() - millis);
    out.zigzag(stat.subtreeRevision() - revision);
    out.zigzag(stat.version());
    out.zigzag(stat.attributesVersion());
    out.zigzag(stat.childrenCreated());
    LIFETIME.write(out, stat.lifetime());
  }

  private static Stat readStat(Input in) {
    long revision = in.zigzag();
    long millis = in.zigzag();
    return new Stat(
        revision,
        millis,
        revision + in.zigzag(),
        millis + in.zigzag(),
        revision + in.zigzag(),
        millis + in.zigzag(),
        revision + in.zigzag(),
        in.zigzagInt(),
        in.zigzagInt(),
        in.zigzagInt(),
        LIFETIME.read(in));
  }
}
