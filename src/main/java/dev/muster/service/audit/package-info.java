/** Searching, verifying and exporting the audit log. */
@NullMarked
package dev.muster.service.audit;

import org.jspecify.annotations.NullMarked;
