<?xml version="1.0" encoding="ISO-8859-1"?>
<!-- Loading the DTD would fail: it does not exist. -->
<!DOCTYPE mapper PUBLIC "-//Example//DTD Mapper//EN" "missing.dtd">
<mapper/>
