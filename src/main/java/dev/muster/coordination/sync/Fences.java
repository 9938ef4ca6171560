package dev.muster.coordination.sync;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Fences as guards of a transaction. */
final class Fences {
  private Fences() {}

  /**
   * The guards that hold as long as the tokens are not stale.
   *
   * @throws MusterException if one is, in this state
   */
  static List<Guard> guards(State state, List<Fence> fences) {
    List<Guard> guards = new ArrayList<>(fences.size());
    for (Fence fence : fences) {
      Synchronizer sync = Synchronizer.of(state, fence.key());
      Contender holder = sync.holderOf(fence.token());
      if (holder == null) {
        throw stale(fence.key(), fence.token(), sync);
      }
      guards.add(new Guard.Created(fence.key().holder(holder.session()), fence.token()));
    }
    return guards;
  }

  /**
   * How a stale token is refused.
   *
   * @param sync as it is now, if that was looked at
   */
  static MusterException stale(SyncKey key, long token, @Nullable Synchronizer sync) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put(key.kind().text(), key.name());
    members.put("token", token);
    if (sync != null) {
      members.put("actual", sync.holders().stream().map(Contender::revision).limit(16).toList());
    }
    return new MusterException(
            ErrorCode.STALE_TOKEN,
            "Token "
                + token
                + " of "
                + key
                + " is stale because its owner is no longer a holder. Acquire a new token and check"
                + " for changes made in the meantime.")
        .with(members);
  }
}
