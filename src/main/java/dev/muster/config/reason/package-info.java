/** Why a change waits, halts or passes: as data to store and to decide by, and in words. */
@NullMarked
package dev.muster.config.reason;

import org.jspecify.annotations.NullMarked;
