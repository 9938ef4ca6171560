/** The leader task that advances rollouts, and halts those whose canaries fail. */
@NullMarked
package dev.muster.config.controller;

import org.jspecify.annotations.NullMarked;
