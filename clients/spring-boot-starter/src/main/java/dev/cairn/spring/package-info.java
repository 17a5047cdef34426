/// Spring Boot 3.5 and 4: a client from the properties `cairn.*`, `@Transactional`, health and
/// metrics.
@NullMarked
package dev.cairn.spring;

import org.jspecify.annotations.NullMarked;
