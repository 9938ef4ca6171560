/**
 * Bundles of items, and their translation into change sets. The {@code archive} subpackage reads
 * and writes the file formats.
 */
@NullMarked
package dev.muster.config.transfer;

import org.jspecify.annotations.NullMarked;
