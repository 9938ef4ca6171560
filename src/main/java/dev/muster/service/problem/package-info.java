/** The list of problems, which the dashboard, doctor and the alerts show. */
@NullMarked
package dev.muster.service.problem;

import org.jspecify.annotations.NullMarked;
