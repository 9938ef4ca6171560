/**
 * Delivers the changes of a source, which is a Git branch or another region. A source only says
 * which items changed together. This package decides what is published, waits or stays stopped.
 */
@NullMarked
package dev.muster.config.change.source;

import org.jspecify.annotations.NullMarked;
