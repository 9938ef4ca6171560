/**
 * Envelope encryption of secrets. A namespace's data key encrypts its secrets, and a master key
 * that is stored outside the cluster wraps the data key.
 */
@NullMarked
package dev.muster.config.secret;

import org.jspecify.annotations.NullMarked;
