/**
 * The processes that run applications: who they are, what they run, and whether they have ended.
 */
@NullMarked
package dev.muster.config.application.process;

import org.jspecify.annotations.NullMarked;
