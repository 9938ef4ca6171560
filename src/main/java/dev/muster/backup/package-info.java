/** Backup files, their schedule and offline restore. Nothing here needs Quarkus. */
@NullMarked
package dev.muster.backup;

import org.jspecify.annotations.NullMarked;
