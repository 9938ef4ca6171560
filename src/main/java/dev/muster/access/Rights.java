package dev.muster.access;

import java.util.List;

/**
 * A snapshot of an identity's grants, for connections that check permissions too often to look up
 * their roles each time.
 */
public record Rights(List<Grant> grants) {
  public static final Rights ALL = new Rights(Role.ADMIN.grants());

  public static final Rights NONE = new Rights(List.of());

  public Rights {
    grants = List.copyOf(grants);
  }

  public boolean give(Verb verb, Address where) {
    return grants.stream().anyMatch(grant -> grant.gives(verb, where));
  }

  /** Returns whether the verb is allowed on the address or on anything below it. */
  public boolean leadTo(Verb verb, Address where) {
    return grants.stream()
        .anyMatch(grant -> grant.verbs().contains(verb) && grant.on().meets(where));
  }
}
