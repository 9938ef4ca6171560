/** Renaming items and folders, and deleting folders. */
@NullMarked
package dev.muster.service.config.folder;

import org.jspecify.annotations.NullMarked;
