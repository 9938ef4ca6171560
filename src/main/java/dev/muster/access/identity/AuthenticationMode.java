package dev.muster.access.identity;

/** Whether a node requires authentication. The constants' names appear in API responses. */
public enum AuthenticationMode {
  /** Every caller must authenticate. */
  TOKENS,
  /** Authentication is off, because the node is reachable only from its own machine. */
  THIS_MACHINE,
  /** Authentication is off, because the operator has disabled it. */
  EVERYBODY
}
