/** Fetches one commit from a Git server, within limits and the outbound policy. */
@NullMarked
package dev.muster.config.source.git;

import org.jspecify.annotations.NullMarked;
