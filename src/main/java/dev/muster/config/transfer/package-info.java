/**
 * Plans and applies imports of item bundles. Only {@link dev.muster.config.transfer.BundleImporter}
 * writes to the store. The {@code archive} subpackage reads and writes the file formats.
 */
@NullMarked
package dev.muster.config.transfer;

import org.jspecify.annotations.NullMarked;
