/** Renaming items and folders, and deleting folders. */
@NullMarked
package dev.muster.protocol.rest.config.folder;

import org.jspecify.annotations.NullMarked;
