<!DOCTYPE settings>
<settings/>
