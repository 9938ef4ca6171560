package dev.muster.store.core;

import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The running hash of everything that a state has applied. It covers entries and their effects
 * (replies, and events with stats and contents), so nodes that apply the same entry differently end
 * with different hashes. Rejection messages are excluded, because versions may word them
 * differently.
 *
 * <p>The hash detects faults and is not cryptographic. The mixing step is the finalizer of
 * SplitMix64 (Steele, Lea, Flood: Fast Splittable Pseudorandom Number Generators).
 */
final class ChainHash {
  private ChainHash() {}

  static long mixVerdict(long chain, long position, Entry entry, Proposer.Verdict verdict) {
    long hash = mix(mix(chain, position), entry.proposer().hashCode());
    hash = mix(mix(hash, entry.incarnation()), entry.sequence());
    return mix(hash, verdict.number());
  }

  static long mixEffects(
      long chain,
      long position,
      Entry entry,
      State after,
      List<Reply> replies,
      List<Event> events) {
    long hash = mixVerdict(chain, position, entry, Proposer.Verdict.APPLIED);
    hash = mix(hash, after.revision());
    hash = mix(hash, after.timeMillis());
    hash = mix(hash, after.sessions().size());
    hash = mix(hash, after.tree().root().subtreeBytes());
    for (Command command : entry.commands()) {
      hash = mixCommand(hash, command);
    }
    for (Reply reply : replies) {
      if (reply instanceof Reply.Done done) {
        hash = mix(hash, done.revision());
      } else if (reply instanceof Reply.Rejected rejected) {
        hash = mix(mix(hash, -rejected.reason().number()), rejected.index());
      }
    }
    for (Event event : events) {
      hash = mixEvent(hash, event);
    }
    return hash;
  }

  /**
   * Hashes the effects that produce no event: changes to sessions, features and the data budget.
   */
  private static long mixCommand(long chain, Command command) {
    return switch (command) {
      case Command.OpenSession open -> {
        long hash = mix(mix(chain, open.id()), open.ttlMillis());
        yield mix(mix(hash, open.owner().hashCode()), checksum(open.secret()));
      }
      case Command.CloseSessions close -> {
        long hash = chain;
        for (long id : close.ids()) {
          hash = mix(hash, id);
        }
        yield hash;
      }
      case Command.HoldSession hold -> mix(mix(chain, hold.id()), hold.holder());
      case Command.SetTimeToLive set -> mix(mix(chain, set.id()), set.ttlMillis());
      case Command.SetDataBudget budget -> mix(chain, budget.bytes());
      case Command.EnableFeature enable -> mix(chain, enable.feature().number());
      case Command.SetClock set -> mix(mix(chain, set.steadyMillis()), set.timeMillis());
      case Command.UseReserve reserved -> mixCommand(chain, reserved.transaction());
      case Command.Transact transact -> {
        long hash = chain;
        for (Change change : transact.changes()) {
          if (change instanceof Change.SetDataBudget budget) {
            hash = mix(hash, budget.bytes());
          }
        }
        yield hash;
      }
      default -> chain;
    };
  }

  private static long mixEvent(long chain, Event event) {
    Node node = event.node();
    long hash = mix(mix(chain, event.revision()), event.type().number());
    hash = mix(hash, event.path().hashCode());
    hash = mixStat(hash, node.stat());
    for (Map.Entry<String, String> attribute : node.attributes().entrySet()) {
      hash = mix(mix(hash, attribute.getKey().hashCode()), attribute.getValue().hashCode());
    }
    return mix(hash, checksum(node.data()));
  }

  private static long mixStat(long chain, Stat stat) {
    long hash = mix(mix(chain, stat.createdRevision()), stat.createdMillis());
    hash = mix(mix(hash, stat.modifiedRevision()), stat.modifiedMillis());
    hash = mix(mix(hash, stat.childrenRevision()), stat.childrenMillis());
    hash = mix(mix(hash, stat.subtreeRevision()), stat.childrenCreated());
    hash = mix(mix(hash, stat.version()), stat.attributesVersion());
    if (stat.lifetime() instanceof NodeLifetime.Ephemeral ephemeral) {
      return mix(mix(hash, 1), ephemeral.session());
    } else if (stat.lifetime() instanceof NodeLifetime.Ttl ttl) {
      return mix(mix(hash, 2), ttl.ttlMillis());
    }
    return mix(hash, stat.lifetime() instanceof NodeLifetime.Container ? 3 : 4);
  }

  private static long checksum(Bytes bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.array());
    return crc.getValue();
  }

  private static long mix(long chain, long value) {
    long z = (chain ^ value) + 0x9E3779B97F4A7C15L;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }
}
