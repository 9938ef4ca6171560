/** Completion in bash and zsh. */
@NullMarked
package dev.muster.cli.completion;

import org.jspecify.annotations.NullMarked;
