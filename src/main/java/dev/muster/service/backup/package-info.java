/** Online backups and namespace restores. */
@NullMarked
package dev.muster.service.backup;

import org.jspecify.annotations.NullMarked;
