<?xml version="1.0" encoding="UTF-8"?>
<!-- Makes Quarkus index this jar and discover its beans. -->
<beans xmlns="https://jakarta.ee/xml/ns/jakartaee" version="4.0" bean-discovery-mode="annotated"/>
