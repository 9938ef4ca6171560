/** Authentication, sign-in, and the management of roles, tokens and users. */
@NullMarked
package dev.muster.service.access;

import org.jspecify.annotations.NullMarked;
