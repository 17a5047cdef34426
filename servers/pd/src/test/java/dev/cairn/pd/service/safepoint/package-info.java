@NullMarked
package dev.cairn.pd.service.safepoint;

import org.jspecify.annotations.NullMarked;
