/** Fetches one commit from a Git server, within limits and the outbound policy. */
@NullMarked
package dev.muster.gitsource.git;

import org.jspecify.annotations.NullMarked;
