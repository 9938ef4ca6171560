/**
 * Plans and submits writes to items, rollouts and schemas. A write is validated against one state
 * and submitted as a transaction with guards on what it read.
 */
@NullMarked
package dev.muster.config.change;

import org.jspecify.annotations.NullMarked;
