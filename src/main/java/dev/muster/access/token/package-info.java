/** API tokens, and the secret format that they share with sign-in sessions. */
@NullMarked
package dev.muster.access.token;

import org.jspecify.annotations.NullMarked;
